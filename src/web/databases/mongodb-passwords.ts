import { unescape as unescaped } from 'node:querystring';

/** The passwords in URLs of MongoDB, and the values of variables that are called like a password. */
export function passwordsIn(env: readonly (readonly [name: string, value: string])[], names = /PASS|PWD/i): string[] {
  const passwords = env.flatMap(([name, value]) => {
    const inUrl = /^mongodb[^/]*\/\/[^:/@]*:([^@]+)@/.exec(value)?.[1];
    return inUrl === undefined ? (names.test(name) ? [String(value)] : []) : [unescaped(inUrl)];
  });
  return [...new Set(passwords)];
}
