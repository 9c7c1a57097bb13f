import { Failure } from '../../language/leave.ts';
import { fromInput, toNumber, toText, type Value } from './values.ts';

/** The record that is worked on, divided into fields when somebody asks for them. */
export class AwkRecord {
  private whole = '';
  /** Fields from 1 on; null until they are needed. */
  private fields: Value[] | null = [];
  /** Whether a field has changed since the whole was put together. */
  private changed = false;
  private readonly divide: (text: string) => string[];
  /** OFS and CONVFMT at the time when they are needed. */
  private readonly joint: () => string;
  private readonly format: () => string;

  constructor(divide: (text: string) => string[], joint: () => string, format: () => string) {
    this.divide = divide;
    this.joint = joint;
    this.format = format;
  }

  set(text: string): void {
    this.whole = text;
    this.fields = null;
    this.changed = false;
  }

  get text(): string {
    if (this.changed) {
      this.changed = false;
      const format = this.format();
      this.whole = (this.fields ?? []).map((field) => toText(field, format)).join(this.joint());
    }
    return this.whole;
  }

  private get all(): Value[] {
    this.fields ??= this.divide(this.whole).map(fromInput);
    return this.fields;
  }

  get count(): number {
    return this.all.length;
  }

  set count(count: number) {
    const { all } = this;
    while (all.length < count) all.push('');
    all.length = count;
    this.changed = true;
  }

  get(index: number): Value {
    if (index < 0) throw new Failure(`run time error: negative field index $${index}`, 2);
    return index === 0 ? fromInput(this.text) : this.all[index - 1];
  }

  assign(index: Value, value: Value): void {
    const at = toNumber(index);
    if (at === 0) {
      this.set(toText(value, this.format()));
      return;
    }
    const { all } = this;
    while (all.length < at) all.push('');
    all[at - 1] = value;
    this.changed = true;
  }
}
