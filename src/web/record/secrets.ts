/** The secrets and personal data of a recording, and the material with dummies or references in their places. */
import { createHmac, hash } from 'node:crypto';
import { compareSync, hashSync } from 'bcryptjs';
import { declareSecret } from '../../plan/secrets/masking.ts';
import { secretSpans } from '../../plan/secrets/names.ts';
import { type Place, VARIABLE } from './formats.ts';
import { type Material, mapValues } from './material.ts';
import { dummyOf, isPasswordName, isPersonalName, isSecretAt, type Sensitive, sensitiveIn } from './sensitive.ts';

interface Secret extends Sensitive {
  /** Where it was seen first. */
  readonly place: Place;
  /** Secrets of one group are replaced together or not at all. */
  group: string;
  /** `current` gives any other text as it will be in the files. */
  dummy(current: (text: string) => string): string;
}

export interface Hidden {
  readonly material: Material;
  /** The real values that the material refers to as `{{$dotenv NAME}}`. */
  readonly kept: ReadonlyMap<string, string>;
}

/** A shorter value may be an ordinary word, so it is not looked for inside other texts. */
const isDistinct = (value: string): boolean =>
  value.length >= 12 || (value.length >= 8 && /[^A-Za-z]/.test(value) && /\D/.test(value));
/** A comparison takes about a tenth of a second. */
const BCRYPT_COMPARISONS_MAX = 60;
const DIGESTS = ['sha256', 'sha1', 'sha512', 'md5'].flatMap((name) =>
  (['hex', 'base64', 'base64url'] as const).map((form) => (text: string) => hash(name, text, form)),
);

const isJwt = (value: string): boolean => /^eyJ[\w-]+\.[\w-]+\.[\w-]+$/.test(value);
const fromBase64 = (text: string): string => String(Buffer.from(text, 'base64'));

function signature(token: string, key: string): string | undefined {
  const bits = /"HS(256|384|512)"/.exec(fromBase64(token.split('.')[0]!))?.[1];
  return (
    bits &&
    createHmac(`sha${bits}`, key)
      .update(token.replace(/\.[^.]*$/, ''))
      .digest('base64url')
  );
}

export class Secrets {
  private readonly material: Material;
  private readonly all = new Map<string, Secret>();
  /** The distinct ones by their first eight characters, the longest first. */
  private starts = new Map<string, Secret[]>();
  /** Every value, with its first place. */
  private readonly values: ReadonlyMap<string, Place>;

  constructor(material: Material) {
    this.material = material;
    const values = new Map<string, Place>();
    mapValues(material, (whole, place) => {
      if (!VARIABLE.test(whole) && !values.has(whole)) values.set(whole, place);
      const parts = whole.split(VARIABLE).filter((_, at) => at % 2 === 0);
      const key = parts.length === 1 || isPasswordName(place.key) ? place.key : '';
      for (const part of parts)
        for (const found of sensitiveIn(part, key, place.origin === 'environment')) this.add(found, place);
      return whole;
    });
    this.values = values;
    this.index();
  }

  private index(): void {
    const distinct = [...this.all.values()].filter(({ value }) => isDistinct(value));
    distinct.sort((left, right) => right.value.length - left.value.length);
    this.starts = Map.groupBy(distinct, ({ value }) => value.slice(0, 8));
  }

  /** In words, such as `the variable JWT_KEY`. */
  get groups(): string[] {
    return [...new Set([...this.all.values()].map(({ group }) => group))];
  }

  /** The groups with a key pair, a token whose key is unknown or a slow hash. A dummy rarely works for these. */
  get doubtfulGroups(): string[] {
    const ofVariables = new Set(
      [...this.all.values()].flatMap(({ group, place }) => (place.origin === 'environment' ? group : [])),
    );
    const isDoubtful = ({ value, group, place }: Secret): boolean =>
      isJwt(value)
        ? !ofVariables.has(group) && place.origin === 'request'
        : /^(\$(argon|scrypt|pbkdf)|-----|LS0t)/.test(value);
    return [...new Set([...this.all.values()].filter(isDoubtful).map(({ group }) => group))];
  }

  countIn(groups: ReadonlySet<string>): number {
    return [...this.all.values()].filter(({ group }) => groups.has(group)).length;
  }

  /** Lets the masking know the secrets of the variables, which the config may have had in plain text until now. */
  declareVariables(): void {
    for (const { value, place, isPersonal } of this.all.values())
      if (place.origin === 'environment' && !isPersonal) declareSecret(place.key, value);
  }

  /** The text without any of the secrets that can be recognised in it. */
  scrubbed(text: string): string {
    return this.inside(text, () => '...');
  }

  /** The material with dummies for these groups, and references for all others. */
  hide(replaced: ReadonlySet<string>): Hidden {
    const names = new Map<string, string>();
    const current = (text: string): string =>
      this.rewritten(text, this.all.get(text)?.place.key ?? '', (secret) =>
        replaced.has(secret.group) ? secret.dummy(current) : secret.value,
      );
    const dummies = new Map<Secret, string>();
    const material = mapValues(this.material, (value, { key, encode }) =>
      this.rewritten(value, key, (secret) => {
        if (replaced.has(secret.group))
          return dummies.get(secret) ?? dummies.set(secret, secret.dummy(current)).get(secret)!;
        const written = encode(secret.value);
        const stem =
          secret.place.key
            .toUpperCase()
            .replace(/[^A-Z\d]+/g, '_')
            .replace(/^[\d_]+|_$/g, '') || 'VALUE';
        const taken = names.has(written) ? [] : [...names.values()];
        let name = names.get(written) ?? stem;
        for (let count = 2; taken.includes(name); count++) name = `${stem}_${count}`;
        names.set(written, name);
        return `{{$dotenv ${name}}}`;
      }),
    );
    return { material, kept: new Map([...names].map(([value, name]) => [name, value])) };
  }

  private add(found: Sensitive, place: Place): Secret {
    const known = this.all.get(found.value);
    if (known !== undefined) return known;
    const { origin, key } = place;
    const named = { environment: 'the variable', request: 'the request field', row: 'the column' }[origin as string];
    const what =
      key === '' || named === undefined
        ? `${key || 'a value'} in the ${origin}s`.replace('schemas', 'schema')
        : `${named} ${key}`;
    const number = this.all.size + 1;
    const secret = { ...found, place, group: what, dummy: () => dummyOf(found, key, number) };
    this.all.set(found.value, secret);
    return secret;
  }

  /** A hash or a signed token is made again from the dummy, and so the two still fit. */
  linkDerived(): this {
    const { values } = this;
    const follow = (value: string, { group, place }: Secret, dummy: Secret['dummy']): void =>
      void Object.assign(this.add({ value, isPersonal: false }, values.get(value) ?? place), { group, dummy });
    const from = (origin: Place['origin']): Secret[] =>
      [...this.all.values()].filter(({ place }) => place.origin === origin);
    for (const basic of from('request').filter(({ place }) => place.key === 'authorization')) {
      const [, user, value] = /^([\w.@+-]+):([ -~]{3,})$/.exec(fromBase64(basic.value)) ?? [];
      if (value === undefined) continue;
      const password = this.add({ value, isPersonal: false }, { ...basic.place, key: 'password' });
      follow(basic.value, password, (current) => Buffer.from(`${current(user!)}:${current(value)}`).toString('base64'));
    }
    for (const { value: token } of [...this.all.values()].filter(({ value }) => isJwt(value))) {
      const key = from('environment').find(({ value }) => token.endsWith(`.${signature(token, value)}`));
      if (key === undefined) continue;
      follow(token, key, (current) => {
        const [head, claims] = token.split('.');
        const changed = fromBase64(claims!).replace(/(?<=:")[^"]+/g, current);
        const unsigned = `${head}.${Buffer.from(changed).toString('base64url')}.`;
        return unsigned + signature(unsigned, current(key.value));
      });
    }
    const given = [...from('request'), ...from('environment')];
    for (const secret of given)
      for (const digest of DIGESTS)
        if (values.has(digest(secret.value)))
          follow(digest(secret.value), secret, (current) => digest(current(secret.value)));
    const passwords = given.filter(
      ({ place }) => isPasswordName(place.key) && !/^(PG|DB|DATABASE|POSTGRES|REDIS|MONGO|MYSQL)/.test(place.key),
    );
    let comparisons = 0;
    for (const { value } of from('row').filter((each) => /^\$2[aby]\$\d\d\$.{53}$/.test(each.value))) {
      const password = passwords.find(
        (each) => comparisons++ < BCRYPT_COMPARISONS_MAX && compareSync(each.value, value),
      );
      const salt = `${value.slice(0, 4)}04$${`dummy${comparisons}`.padEnd(22, '.')}`;
      if (password !== undefined) follow(value, password, (current) => hashSync(current(password.value), salt));
    }
    this.index();
    return this;
  }

  /** A short secret is replaced only where it is the whole value of a place with a telling name, or of such a setting in a text. */
  private rewritten(value: string, key: string, replace: (secret: Secret) => string): string {
    const whole = this.all.get(value);
    const isTelling = (): boolean =>
      whole!.isPersonal ? /^$|name$/i.test(key) || isPersonalName(key) : isSecretAt(key, value);
    if (whole !== undefined && (isDistinct(value) || isTelling())) return replace(whole);
    const parts = value.split(VARIABLE).map((part, at) => {
      if (at % 2 === 1) return part;
      if (part !== value && isPasswordName(key) && this.all.has(part)) return replace(this.all.get(part)!);
      let [result, from] = ['', 0];
      for (const [start, end] of secretSpans(part)) {
        const secret = this.all.get(part.slice(start, end));
        if (secret === undefined || isDistinct(secret.value)) continue;
        result += this.inside(part.slice(from, start), replace) + replace(secret);
        from = end;
      }
      return result + this.inside(part.slice(from), replace);
    });
    return parts.join('');
  }

  private inside(text: string, replace: (secret: Secret) => string): string {
    let [result, from] = ['', 0];
    for (let at = 0; at + 8 <= text.length; at++) {
      const secret = this.starts.get(text.slice(at, at + 8))?.find(({ value }) => text.startsWith(value, at));
      if (secret === undefined) continue;
      result += text.slice(from, at) + replace(secret);
      from = at + secret.value.length;
      at = from - 1;
    }
    return result + text.slice(from);
  }
}

/** The largest set of changes that `works`, found by halving. Each question boots the service, so their number is limited. */
export async function mostThatWorks(
  changes: readonly string[],
  works: (chosen: ReadonlySet<string>) => Promise<boolean>,
  doubtful: readonly string[] = [],
): Promise<Set<string>> {
  const accepted = new Set<string>();
  let questions = 60;
  const attempt = async (some: readonly string[], mustFail: boolean): Promise<boolean> => {
    if (some.length === 0) return true;
    if (!mustFail && questions-- > 0 && (await works(new Set([...accepted, ...some])))) {
      for (const change of some) accepted.add(change);
      return true;
    }
    const half = some.length >> 1;
    if (half > 0) await attempt(some.slice(half), await attempt(some.slice(0, half), false));
    return false;
  };
  await attempt(
    changes.filter((each) => !doubtful.includes(each)),
    false,
  );
  for (const each of doubtful) await attempt([each], false);
  return accepted;
}
