/** Finds the keys of well-known vendors with the rules of secretlint. Its own runner is asynchronous and made for files. */
import { rules } from '@secretlint/secretlint-rule-preset-recommend';
import type { Span } from '../../plan/secrets/names.ts';

/** These rules read files, or report more than the secret itself. Names and our own forms cover what they find. */
const UNFIT = /-(aws|gcp|basicauth|database-connection-string|privatekey|filter-comments)$/;
const KEY_LENGTH_MIN = 20;

const reported: Span[] = [];
const context = {
  createTranslator: () => (): string => '',
  report: ({ range }: { range: Span }): number => reported.push(range),
};
const scanners = rules.filter(({ meta }) => !UNFIT.test(meta.id)).map((rule) => rule.create(context, {}));

export function vendorKeysIn(content: string): string[] {
  if (content.length < KEY_LENGTH_MIN) return [];
  for (const scanner of scanners) scanner.file({ content });
  // Of a webhook only the last segment is replaced, so that it stays a URL.
  return reported.splice(0).map((range) => content.slice(...range).replace(/^https:.*\/(?=.)/, ''));
}
