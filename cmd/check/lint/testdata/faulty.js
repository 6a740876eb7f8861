// ESLint must reject the unused variable, and tsc the parameter without a type.
export function double(n) {
  const unused = 0;
  return 2 * n;
}
