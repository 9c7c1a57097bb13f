import { runInNewContext } from 'node:vm';
import { RE2JS, RE2JSException } from 're2js';
import { succeeds } from './attempt.ts';
import { UserError } from './user-error.ts';

const LIMIT_MS = 5_000;
/** Escapes and classes that mean something else in RE2 than in JavaScript, or nothing there. */
const OTHERWISE = /\\[pPQEAzC]|\[\[:|\[\^?\]/;
/** JavaScript's class of every character. */
const ANYTHING = /(?<!\\)\[\^\]/g;

/** Whether a text is a regular expression of JavaScript, which is what scenarios and plans hold. */
export function isPattern(source: string): boolean {
  return succeeds(() => new RegExp(source));
}

/**
 * Says of a text whether the pattern is found in it; `^` and `$` stand for the borders of a line. The time is linear in the text
 * whatever the pattern, so that none can hold a run up. Only look-around and back references, which no such engine has, go back to
 * JavaScript's: one that takes seconds there is the user's mistake (a `UserError`), and never a verdict (R21).
 */
export function compilePattern(source: string, limitMs = LIMIT_MS): (text: string) => boolean {
  const spelt = source.replace(ANYTHING, '[\\s\\S]');
  const compiled = OTHERWISE.test(spelt) ? null : linear(spelt);
  if (compiled !== null) return (text) => compiled.test(text);
  const regex = new RegExp(source, 'm');
  return (text) => {
    try {
      return runInNewContext('regex.test(text)', { regex, text }, { timeout: limitMs }) === true;
    } catch {
      throw new UserError(
        `the pattern ${source} takes more than ${limitMs / 1_000} s for ${text.length} characters of output`,
        'write it without look-around and back references: then its time is linear',
      );
    }
  };
}

function linear(source: string): RE2JS | null {
  try {
    return RE2JS.compile(RE2JS.translateRegExp(source), RE2JS.MULTILINE);
  } catch (error) {
    if (error instanceof RE2JSException) return null;
    throw error;
  }
}

/** The source of a regular expression that matches exactly this text. */
export const escaped = (text: string): string => text.replace(/[^\w]/g, '\\$&');
