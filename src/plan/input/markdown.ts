/** Finds the blocks of code in a Markdown file, with their lines and the headings above them. */
import MarkdownIt from 'markdown-it';

export interface CodeBlock {
  /** The line of the file on which `lines[0]` stands, counted from 1. */
  readonly line: number;
  /** In lower case; empty where the block names none. */
  readonly language: string;
  readonly lines: readonly string[];
  /** The headings above it, the outermost first. */
  readonly headings: readonly string[];
  /** The comment `<!-- firedrill: skip -->` stands before it. */
  readonly isSkipped: boolean;
}

const FRONT_MATTER = /^(---|\+\+\+)[ \t]*\n(?=\S)[\s\S]*?\n\1[ \t]*(?=\n|$)/;
const SKIP = /<!--\s*firedrill:\s*skip\b/;

/** `text` has `\n` for every line end. */
export function codeBlocks(text: string): CodeBlock[] {
  const body = text.replace(FRONT_MATTER, (matter) => (/^```/m.test(matter) ? matter : matter.replace(/.+/g, '')));
  return blocksIn(body, 0, []);
}

function blocksIn(text: string, linesBefore: number, outer: readonly string[]): CodeBlock[] {
  const tokens = new MarkdownIt({ html: true }).parse(text, {});
  const blocks: CodeBlock[] = [];
  const titles: string[] = [];
  let isSkipped = false;
  for (const [at, { type, tag, map, info, content }] of tokens.entries()) {
    if (type === 'heading_open') {
      titles.length = Number(tag.slice(1)) - 1;
      titles.push(tokens[at + 1]?.content ?? '');
      isSkipped = false;
    }
    if (type === 'html_block' || type === 'inline') isSkipped ||= SKIP.test(content.replace(/`[^`]*`/g, ''));
    if (type !== 'fence' && type !== 'code_block') continue;
    const first = linesBefore + (map?.[0] ?? 0);
    const headings = [...outer, ...titles.filter(Boolean)];
    // MkDocs indents the fences of its tabs and notes, which makes them part of an indented block in CommonMark.
    const found =
      type === 'code_block' && /^\s*(```|~~~)/m.test(content)
        ? blocksIn(content, first, headings)
        : [
            {
              line: first + (type === 'fence' ? 2 : 1),
              language: /[\w-]+/.exec(info)?.[0].toLowerCase() ?? '',
              lines: content.replace(/\n$/, '').split('\n'),
              headings,
              isSkipped,
            },
          ];
    for (const block of found) blocks.push(isSkipped ? { ...block, isSkipped } : block);
    isSkipped = false;
  }
  return blocks;
}

/** A heading as it stands behind `#` in a link on GitHub. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

/** Whether a block stands under a heading, which is given as its text or as its anchor. */
export function isUnder({ headings }: CodeBlock, heading: string): boolean {
  return headings.some((each) => anchorOf(each) === anchorOf(heading));
}
