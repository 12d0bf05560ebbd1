// An operator of a dataframe plan runs as several stages of tasks, named "OPERATOR-STAGE". They share a progress bar and a colour.

const OPERATOR = new RegExp("^(?:(shuffle-join|hash-join|hash-aggregate|runtime-filter|top-k|merge_asof|set_index|reset_index)-"
  + "|(sort)-(?:input|facts|bounds|split|barrier|gather)$)"); // users' tasks may begin with "sort" too

// The task prefix itself unless it is such a stage.
export function operatorOf(prefix) {
  const found = OPERATOR.exec(prefix);
  return found ? found[1] ?? found[2] : prefix;
}

// One row for each operator, with the sums of its stages' numbers.
export function sumByOperator(prefixes) {
  const sums = new Map();
  for (const { name, ...numbers } of prefixes) {
    const operator = operatorOf(name);
    const sum = sums.get(operator) ?? { name: operator };
    for (const [field, number] of Object.entries(numbers)) sum[field] = (sum[field] ?? 0) + number;
    sums.set(operator, sum);
  }
  return [...sums.values()];
}
