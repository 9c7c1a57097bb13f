/** What was computed from a text before. It belongs to a run and ends with it. */
export class Memo {
  private readonly values = new Map<string, unknown>();
  private readonly limit: number;

  constructor(limit = 5_000) {
    this.limit = limit;
  }

  /** `kind` tells apart what is computed from the same text. */
  get<Value>(kind: string, text: string, make: () => Value): Value {
    const key = `${kind}/${text}`;
    const known = this.values.get(key);
    if (known !== undefined) return known as Value;
    if (this.values.size >= this.limit) this.values.clear();
    const value = make();
    this.values.set(key, value);
    return value;
  }
}
