/** Stored recordings, and models that began as a copy of an earlier examples/counter, have other names for two numbers. */

interface Numbers<Value> {
  readonly term: Value;
  readonly opNumber: Value;
  readonly commitNumber: Value;
}

interface FormerNumbers<Value> {
  readonly term: Value;
  readonly held: Value;
  readonly settled: Value;
}

export function withCurrentNames<Value>(numbers: Numbers<Value> | FormerNumbers<Value>): Numbers<Value> {
  return 'held' in numbers ? { term: numbers.term, opNumber: numbers.held, commitNumber: numbers.settled } : numbers;
}

export function withFormerNames<Value>({ term, opNumber, commitNumber }: Numbers<Value>): FormerNumbers<Value> {
  return { term, held: opNumber, settled: commitNumber };
}
