import { extract } from 'letterparser';
import { attempt } from '../../../plan/attempt.ts';
import { unescaped } from './entities.ts';
import type { Mail, MailLink } from './mail.ts';

const LINK = /https?:\/\/[^\s"'<>]*[^\s"'<>.,;:!?)\]]/g;

/** What a reader sees of a message. */
export function contentOf(raw: string): Omit<Mail, 'from' | 'to' | 'client' | 'atUs'> {
  const { subject = '', text: plain = '', html = '' } = partsOf(raw);
  const shown = unescaped(html.replace(/<(style|script)\b.*?<\/\1>|<[^>]*>/gis, ' ')).replace(/\s+/g, ' ');
  const text = (plain.trim() || shown.trim()).replaceAll('\r\n', '\n');
  const targets = [...html.matchAll(/href\s*=\s*["']([^"']*)/gi)].map(([, url = '']) => unescaped(url));
  const urls = new Set([plain, ...targets, shown].join(' ').match(LINK));
  const codes = text.replace(LINK, ' ').match(/\b\d{4,10}\b/g) ?? [];
  return { subject, text, html, links: [...urls].flatMap(linkOf), codes, raw };
}

function partsOf(raw: string): { subject?: string; text?: string; html?: string } {
  // A real server also accepts a message that is not valid MIME.
  return attempt(() => (/\r?\n\r?\n/.test(raw) ? extract(raw) : { text: raw }), { text: raw });
}

function linkOf(url: string): MailLink[] {
  const parsed = URL.parse(url);
  if (parsed === null) return [];
  const [, inner = '', search = ''] = /^#?(\/[^?]*)?\??(.*)/.exec(parsed.hash)!;
  const segments = (parsed.pathname + inner).split('/').filter(Boolean);
  const query = Object.fromEntries([...parsed.searchParams, ...new URLSearchParams(search)]);
  return [{ url, path: parsed.pathname, segments, query }];
}
