/** The ways into a service that lets nobody register: accounts, keys and secrets that the project's own files name. */
import { createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Header } from '../../system/http/messages.ts';
import type { Package, Variables } from '../../system/project/package.ts';
import type { Recall } from './body.ts';
import type { Observed } from './observed.ts';

export type Account = Readonly<Partial<Record<'email' | 'username' | 'password', string | undefined>>>;

const PASSWORDS_MAX = 4;

/** A field such as `login` may want the user's name or the address. */
export function waysToLogIn({ email, username, password }: Account): Recall[] {
  return [...new Set([username ?? email, email ?? username])].map((person) => (name) => {
    if (/pass|pwd|senha/i.test(name)) return [password].filter(Boolean);
    if (/^e?.?mail/i.test(name)) return [email].filter(Boolean);
    return /user|login|identi|name|handle/i.test(name) ? [person].filter(Boolean) : [];
  });
}

export function adminIn(env: Variables): Account {
  const variable = (pattern: RegExp): string | undefined =>
    Object.entries(env).find(
      ([name, value]) =>
        /ADMIN|ROOT_USER/.test(name) && !/^PG|DB_|DATABASE/.test(name) && pattern.test(name) && !value.includes('{{'),
    )?.[1];
  return { email: variable(/MAIL$/), username: variable(/USER(NAME)?$/), password: variable(/PASS(WORD)?$/) };
}

/** The passwords that seeds and migrations give their accounts. */
export function seededPasswords(own: Package): string[] {
  const literal = /(?:password['"]?\s*[:=]|\bhash\w*\()\s*['"]([^'"\\{}\s$]{4,40})['"]/gi;
  const found = own
    .find('**/*.{js,mjs,cjs,ts,json}')
    .filter((path) => /seed|migrat/i.test(path.slice(own.folder.length - 1)))
    .flatMap((path) => [...readFileSync(path, 'utf8').matchAll(literal)].map(([, password]) => password!));
  return [...new Set(found)].slice(0, PASSWORDS_MAX);
}

export function originsOf(own: Package, env: Variables): string[] {
  const texts = [
    ...Object.entries(env).flatMap(([name, value]) => (/ORIGIN|CORS|CLIENT|FRONT|WHITELIST/.test(name) ? value : [])),
    ...[...own.sources().values()].filter((text) => /cors|origins?\b/i.test(text)),
  ];
  const found = texts.flatMap((text) => text.match(/\bhttps?:\/\/[\w.-]+(:\d+)?(?=$|[,'"])/g) ?? []);
  return [...new Set([...found.slice(0, 3), 'http://localhost'])];
}

/** A service without a login leaves that to another one, and shares a secret with it. The config has that secret. */
export function signedTokens(env: Variables): Header[] {
  const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  const claims = `${encoded({ alg: 'HS256', typ: 'JWT' })}.${encoded({ sub: '1', id: 1, userId: 1, role: 'admin' })}`;
  const secrets = Object.entries(env)
    .filter(([name]) => /JWT\w*_(SECRET|KEY)|TOKEN_(SECRET|KEY)|^SECRET(_KEY)?$/.test(name) && !/REFRESH/.test(name))
    .flatMap(([, value]) => value || []);
  return [...new Set(secrets)].map((secret) => [
    'Authorization',
    `Bearer ${claims}.${createHmac('sha256', secret).update(claims).digest('base64url')}`,
  ]);
}

/** Sets of the headers that the service has looked for, with the variables that are named like them: `API_KEY` for `x-api-key`. */
export function keysFor(observed: readonly Observed[], env: Variables): Header[][] {
  const endsAlike = (header: string, variable: string): boolean => {
    const [wanted, given] = [header.split(/[-_]/).slice(-2), variable.toLowerCase().split('_').slice(-2)];
    return (
      given.join('') === wanted.at(-1) ||
      (given.length === 2 && given.every((word, at) => wanted[at]?.startsWith(word)))
    );
  };
  const keys = [...new Set(observed.flatMap(({ header }) => header ?? []))].flatMap((header) =>
    Object.entries(env)
      .filter(([name, value]) => /^[!-z]+$/.test(value) && endsAlike(header, name))
      .slice(0, 1)
      .map(([, value]): Header => [header, value]),
  );
  return [...keys.map((each) => [each]), ...(keys.length > 1 ? [keys] : [])];
}
