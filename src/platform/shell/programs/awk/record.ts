import { Failure } from '../../language/leave.ts';
import { fromInput, toNumber, toText, type Value } from './values.ts';

/** The record that is worked on, divided into fields when somebody asks for them. */
export class AwkRecord {
  private whole = '';
  /** Fields from 1 on; null until they are needed. */
  private fields: Value[] | null = [];
  /** OFS at the last change of a field; null once the whole is up to date. */
  private changed: string | null = null;
  /** By the FS of the time at which the record came. */
  private divide: (text: string) => string[] = () => [];
  private readonly divider: () => AwkRecord['divide'];
  /** OFS and CONVFMT at the time when they are needed. */
  private readonly joint: () => string;
  private readonly format: () => string;

  constructor(divider: AwkRecord['divider'], joint: () => string, format: () => string) {
    this.divider = divider;
    this.joint = joint;
    this.format = format;
  }

  set(text: string): void {
    this.whole = text;
    this.fields = null;
    this.changed = null;
    this.divide = this.divider();
  }

  get text(): string {
    if (this.changed !== null) {
      const format = this.format();
      this.whole = (this.fields ?? []).map((field) => toText(field, format)).join(this.changed);
      this.changed = null;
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
    if (!(count >= 0)) throw new Failure('run time error: negative value assigned to NF', 2);
    all.length = Math.trunc(count);
    this.changed = this.joint();
  }

  get(index: number): Value {
    if (index < 0) throw new Failure(`run time error: negative field index $${index}`, 2);
    return index < 1 ? fromInput(this.text) : (this.all[Math.trunc(index) - 1] ?? '');
  }

  assign(index: Value, value: Value): void {
    const at = Math.trunc(toNumber(index));
    if (at === 0) {
      this.set(toText(value, this.format()));
      return;
    }
    const { all } = this;
    while (all.length < at) all.push('');
    all[at - 1] = value;
    this.changed = this.joint();
  }
}
