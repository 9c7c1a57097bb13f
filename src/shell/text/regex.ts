/** As POSIX has it: of the alternatives that match at the first place, the longest counts, not the first. */
class LongestRegExp extends RegExp {
  override test(text: string): boolean {
    return super.exec(text) !== null;
  }

  override exec(text: string): RegExpExecArray | null {
    let best = super.exec(text);
    while (best !== null) {
      const end = best.index + best[0].length;
      if (this.global || this.sticky) this.lastIndex = end;
      const longer = new RegExp(
        `(?:${this.source})(?![^]{${text.length - end}})`,
        `${this.flags.replace(/[gy]/g, '')}y`,
      );
      longer.lastIndex = best.index;
      const found = longer.exec(text);
      if (found === null) break;
      best = found;
    }
    return best;
  }
}

/** Compiles what `extendedSource` made. Its dot matches every character, a carriage return too. */
export function posixRegExp(source: string, flags = ''): RegExp {
  const all = flags.includes('m') ? flags : `${flags}s`;
  return source.includes('|') ? new LongestRegExp(source, all) : new RegExp(source, all);
}
