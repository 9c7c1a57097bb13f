/** Reads a class file, as chapter 4 of the JVM's specification describes it. */
import type { Callee, MethodCode } from './bytecodes.ts';

export const TAG = { text: 1, long: 5, double: 6, class: 7, string: 8 };
/** By tag, the bytes of a constant that follow it. */
const CONSTANT_BYTES = [0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2];

export class ClassFile {
  private readonly bytes: Buffer;
  /** By its index, where a constant begins behind its tag. */
  private readonly places: number[] = [];
  private readonly poolEnd: number;
  private at = 10;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
    for (let index = 1; index < bytes.readUInt16BE(8); index++) {
      const tag = bytes[this.at]!;
      this.places[index] = this.at + 1;
      if (tag === TAG.long || tag === TAG.double) index++;
      this.at += 1 + (tag === TAG.text ? 2 + bytes.readUInt16BE(this.at + 1) : CONSTANT_BYTES[tag]!);
    }
    this.poolEnd = this.at;
  }

  /** With dots. */
  get name(): string {
    return this.classNameOf(this.bytes.readUInt16BE(this.poolEnd + 2));
  }

  /** The texts of the classes or the strings among its constants. */
  textsOf(tag: number): string[] {
    const { bytes } = this;
    return this.places.filter((at) => bytes[at - 1] === tag).map((at) => this.text(bytes.readUInt16BE(at)));
  }

  methods(): MethodCode[] {
    // Its flags, its name and its superclass come before the interfaces and the fields.
    this.at = this.poolEnd + 6;
    this.list(() => this.u16());
    this.list(() => this.member());
    return this.list(() => this.member());
  }

  private member(): MethodCode {
    const [flags, name] = [this.u16(), this.text(this.u16()), this.u16()];
    let code = this.bytes.subarray(0, 0);
    const lines: [number, number][] = [];
    this.attributes('Code', () => {
      const length = this.bytes.readUInt32BE(this.at + 4);
      code = this.bytes.subarray(this.at + 8, this.at + 8 + length);
      this.at += 8 + length;
      // These are its handlers of exceptions.
      this.list(() => (this.at += 8));
      this.attributes('LineNumberTable', () => this.list(() => lines.push([this.u16(), this.u16()])));
    });
    return { flags, name, code, lines, calleeAt: (bci) => this.calleeOf(code.readUInt16BE(bci + 1)) };
  }

  private attributes(wanted: string, read: () => void): void {
    this.list(() => {
      const name = this.text(this.u16());
      const end = this.at + 4 + this.bytes.readUInt32BE(this.at);
      this.at += 4;
      if (name === wanted) read();
      this.at = end;
    });
  }

  private calleeOf(index: number): Callee {
    const nameAndType = this.part(index, 1);
    const [name, signature] = [this.text(this.part(nameAndType, 0)), this.text(this.part(nameAndType, 1))];
    return { holder: this.classNameOf(this.part(index, 0)), name, signature };
  }

  private classNameOf(index: number): string {
    return this.text(this.part(index, 0)).replaceAll('/', '.');
  }

  /** The first or the second number of a constant. */
  private part(index: number, nth: number): number {
    return this.bytes.readUInt16BE(this.places[index]! + 2 * nth);
  }

  private text(index: number): string {
    const from = this.places[index]! + 2;
    return this.bytes.toString('utf8', from, from + this.part(index, 0));
  }

  private list<Item>(read: () => Item): Item[] {
    return Array.from({ length: this.u16() }, read);
  }

  private u16(): number {
    this.at += 2;
    return this.bytes.readUInt16BE(this.at - 2);
  }
}
