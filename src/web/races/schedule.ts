/** Chooses the next case. They come in their order, but under a time limit a kind that has used its share waits for the others. */
export class Schedule<Item extends { readonly kind: { readonly title: string } }> {
  readonly all: readonly Item[];
  readonly left: Item[];
  /** By title, what remains of each kind's share. */
  private shares = new Map<string, number>();

  constructor(all: readonly Item[]) {
    this.all = all;
    this.left = [...all];
  }

  /** When all kinds have used their shares, they divide the time that the finished ones have not needed. */
  next(leftMs: number): Item | undefined {
    const item = this.left.find(({ kind }) => (this.shares.get(kind.title) ?? 0) > 0);
    if (item !== undefined) return item;
    const titles = new Set(this.left.map(({ kind }) => kind.title));
    this.shares = new Map([...titles].map((title) => [title, leftMs / titles.size]));
    return this.left[0];
  }

  charge({ kind: { title } }: Item, ms: number): void {
    this.shares.set(title, (this.shares.get(title) ?? 0) - ms);
  }

  finish(item: Item): void {
    this.left.splice(this.left.indexOf(item), 1);
  }
}
