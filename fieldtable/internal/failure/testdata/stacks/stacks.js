const { inspect } = require("node:util");

class Orders {
  find() { return {}.customer.name; }
  parse() { return new URL("no url"); }
  convert() {
    try { this.parse(); } catch (cause) { throw new Error("cannot convert the message", { cause }); }
  }
  async price() { await null; return Buffer.alloc(-1); }
}

(async () => {
  for (const [name, step] of [["plain", "find"], ["wrapped", "convert"], ["async", "price"]]) {
    try { await new Orders()[step](); } catch (e) { console.log(`=== ${name}\n${e.cause ? inspect(e) : e.stack}`); }
  }
})();
