const Ajv = require('ajv'), Joi = require('joi'), yup = require('yup'), z = require('zod'), z3 = require('zod3');
Error.stackTraceLimit = 5;

const zod = (z, film) => z.object({ year: z.number(), runtime: z.number(), rating: z.enum(['G', 'R']), cast: z.array(z.number()) }).partial().parse(film);
const schema = Joi.object({ title: Joi.string(), genre: Joi.string(), code: Joi.string().pattern(/^x$/), cast: Joi.array().items(Joi.number()) });
const joi = (film) => { throw schema.validate(film).error; };
const form = (film) => yup.object({ year: yup.number(), runtime: yup.number() }).validateSync(film);
function ajv(film, required, asJSON) {
  const a = new Ajv();
  a.validate({ type: 'object', required, properties: { year: { type: 'integer' }, runtime: { type: 'integer' }, cast: { type: 'array', items: { type: 'integer' } } } }, film);
  throw new Error(asJSON ? JSON.stringify(a.errors) : a.errorsText());
}
const cast = (v, n) => ({ cast: [...Array(n).fill(1), v] });

for (const [name, defect] of [
  ['zod-year', (v) => zod(z, { year: v })],
  ['zod-runtime', (v) => zod(z, { runtime: v })],
  ['zod-list', (v, n) => zod(z, cast(v, n))],
  ['zod3-enum', (v) => zod(z3, { rating: v })],
  ['joi-title', (v, n) => joi({ title: n })],
  ['joi-genre', (v, n) => joi({ genre: n })],
  ['joi-pattern', (v) => joi({ code: v })],
  ['joi-list', (v, n) => joi(cast(v, n))],
  ['joi-assert', (v, n) => Joi.assert({ title: v, cast: n }, schema)],
  ['ajv-year', (v) => ajv({ year: v }, [])],
  ['ajv-list', (v, n) => ajv(cast(v, n), [])],
  ['ajv-no-title', (v) => ajv({ id: v }, ['title'])],
  ['ajv-no-year', (v) => ajv({ id: v }, ['year'])],
  ['ajv-json-year', (v) => ajv({ year: v }, [], true)],
  ['ajv-json-runtime', (v) => ajv({ runtime: v }, [], true)],
  ['yup-year', (v) => form({ year: v })],
  ['undefined', (v) => v.studio.name],
  ['json', (v) => JSON.parse(v)],
  ['bigint', (v) => BigInt(v)],
]) {
  ['MIA', 'soon', 'Blue Sky 2'].forEach((v, n) => {
    try { defect(v, n); } catch (e) { console.log(`=== ${name}\n${e.stack}`); }
  });
}
