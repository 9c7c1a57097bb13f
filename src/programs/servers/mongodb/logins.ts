/** SCRAM (RFC 5802) on the server's side. The real server would draw its salts and nonces from the machine. */
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { binary, type Doc, dataOf, doc } from './bson.ts';

/** The least that drivers accept. */
const ITERATIONS = 4_096;
const SALT = Buffer.from('firedrill-salt-for-all-users');
export const MECHANISMS: Readonly<Record<string, string>> = { 'SCRAM-SHA-1': 'sha1', 'SCRAM-SHA-256': 'sha256' };

export interface Passwords {
  /** The option `users`. With it, a login is needed and must be right. */
  readonly users: Readonly<Record<string, string>> | undefined;
  /** Without that option, any user may log in with one of these. The client checks that the server knows its password. */
  readonly candidates: readonly string[];
}

const salted = new Map<string, Buffer>();

function saltedPassword(algorithm: string, user: string, password: string): Buffer {
  const isOld = algorithm === 'sha1';
  const secret = isOld
    ? createHash('md5').update(`${user}:mongo:${password}`).digest('hex')
    : password.normalize('NFKC');
  const key = `${algorithm} ${secret}`;
  if (!salted.has(key)) salted.set(key, pbkdf2Sync(secret, SALT, ITERATIONS, isOld ? 20 : 32, algorithm));
  return salted.get(key)!;
}

/** The login of one connection. */
export class Login {
  user = '';
  isDone = false;
  private readonly passwords: Passwords;
  private algorithm = '';
  private exchanged = '';
  private skipsLastStep = false;

  constructor(passwords: Passwords) {
    this.passwords = passwords;
  }

  /** Answers `saslStart` with one of `MECHANISMS`. */
  start(command: Doc, random: number): Doc {
    const bare = dataOf(command.get('payload'))
      .toString()
      .replace(/^[ny],[^,]*,/, '');
    const [, user = '', nonce = ''] = /^n=([^,]*),r=([^,]*)/.exec(bare) ?? [];
    const answer = `r=${nonce}${random.toString(36)},s=${SALT.toString('base64')},i=${ITERATIONS}`;
    this.user = user.replaceAll('=2C', ',').replaceAll('=3D', '=');
    this.isDone = false;
    this.algorithm = MECHANISMS[String(command.get('mechanism'))]!;
    this.exchanged = `${bare},${answer}`;
    this.skipsLastStep = command.has('options');
    return step(answer, false);
  }

  /** Answers `saslContinue`. Undefined if the client's password is none of the known ones. */
  continue(command: Doc): Doc | undefined {
    if (this.isDone) return step('', true);
    const { algorithm, user } = this;
    const { users, candidates } = this.passwords;
    const [, withoutProof, proof] = /^(.*),p=(.*)$/.exec(dataOf(command.get('payload')).toString()) ?? [];
    if (algorithm === '' || proof === undefined) return undefined;
    const message = `${this.exchanged},${withoutProof}`;
    const hmac = (key: Buffer, text: string): Buffer => createHmac(algorithm, key).update(text).digest();
    for (const password of users === undefined ? candidates : Object.hasOwn(users, user) ? [users[user]!] : []) {
      const key = saltedPassword(algorithm, user, password);
      const clientKey = hmac(key, 'Client Key');
      const signature = hmac(createHash(algorithm).update(clientKey).digest(), message);
      if (!Buffer.from(proof, 'base64').equals(clientKey.map((byte, at) => byte ^ signature[at]!))) continue;
      this.isDone = true;
      return step(`v=${hmac(hmac(key, 'Server Key'), message).toString('base64')}`, this.skipsLastStep);
    }
    return undefined;
  }
}

const step = (payload: string, done: boolean): Doc =>
  doc({ conversationId: 1, done, payload: binary(Buffer.from(payload)) });
