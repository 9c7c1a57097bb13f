/** Decides which of the files that a run has read may enter a pack. CI publishes packs, so a doubt keeps a file out. */
import { attempt } from '../../../plan/attempt.ts';
import { masked } from '../../../plan/secrets/masking.ts';
import { KEY_TEXT, secretSpans } from '../../../plan/secrets/names.ts';
import { KEY_NAME } from '../../../plan/secrets/secret-files.ts';
import { zipMembers } from './zip.ts';

/** Packages put their files here. The settings of Java, OpenSSL and the loader are theirs too, although they lie in /etc. */
const INSTALLED =
  /^\/(usr|bin|sbin|lib|lib64|nix\/store)\/|^\/etc\/(ld\.so\.|java-|ssl\/(certs\/|openssl\.cnf)|(services|protocols|mime\.types)$)/;
/** Servers that are unpacked below /usr keep their settings there too. */
const OWN_SETTINGS =
  /^\/usr\/(src\/|etc\/|local\/(?!(s?bin|lib\w*|share|go)\/)|(local\/)?(share|lib)\/[^/]+\/(conf|config|etc|secrets)\/)/;
/** The parts of a JDK, of Go and of Python, wherever they are installed. */
const OF_RUNTIME =
  /\/lib\/(modules|classlist|tzdb\.dat|jvm\.cfg|time\/zoneinfo\.zip|python3[\d.]*\/.*\.pyc?)$|\/conf\/(security\/(java\.security|policy\/.*)|(logging|net)\.properties)$|\.jsa$/;
const [ELF, ZIP, CLASS, SCRIPT] = ['\x7fELF', 'PK\x03\x04', '\xca\xfe\xba\xbe', '#!'];
const DOTENV = /(^|\/)\.env(\.[^/]*)?$/i;
/** The beginning of a private key in DER, as PKCS #8 and PKCS #1 have it, and of Java's two stores of keys. */
const KEY_BYTES = /^(30(82....|81..|..)0201(00|01)(30|02|04)|cececece|feedfeed)/;
const [STEP_BYTES, OVERLAP_BYTES] = [16 << 20, 32 << 10];
const NESTING_MAX = 3;

const beginsWith = (bytes: Buffer, magic: string): boolean => bytes.toString('latin1', 0, magic.length) === magic;

function hasSecretText(bytes: Buffer): boolean {
  for (let at = 0; at < bytes.length; at += STEP_BYTES) {
    const piece = bytes.subarray(at, at + STEP_BYTES + OVERLAP_BYTES);
    const text = piece.toString('latin1');
    if (KEY_TEXT.test(text) || masked(text) !== text) return true;
    if (piece.length < STEP_BYTES && masked(piece.toString()) !== piece.toString()) return true;
  }
  return false;
}

function holdsSecret(name: string, bytes: Buffer, depth = 0): boolean {
  const isTrustStore = /(^|\/)cacerts$/.test(name);
  if (KEY_NAME.test(name) || DOTENV.test(name)) return true;
  if (!isTrustStore && KEY_BYTES.test(bytes.toString('hex', 0, 12))) return true;
  if (!beginsWith(bytes, ZIP)) return hasSecretText(bytes);
  const anyMember = (): boolean => {
    const members = zipMembers(bytes);
    // Of two members with one name, only the later one can be read.
    if (new Map(members).size < members.length) return true;
    return members.some(([member, read]) => holdsSecret(member, read(), depth + 1));
  };
  return depth >= NESTING_MAX || attempt(anyMember, true);
}

/** `path` is that of the simulation. Settings and data stay out, and so does anything with a key or a known secret in it. */
export function isPackable(path: string, bytes: Buffer): boolean {
  if (holdsSecret(path, bytes)) return false;
  const isInstalled = INSTALLED.test(path) && !OWN_SETTINGS.test(path);
  if (isInstalled || OF_RUNTIME.test(path) || [ELF, CLASS].some((magic) => beginsWith(bytes, magic))) return true;
  if (beginsWith(bytes, ZIP)) return /\.[jwe]ar$/.test(path);
  if (!beginsWith(bytes, SCRIPT)) return false;
  // A script may set a password that the definition does not know. One that it takes from a variable is not in it.
  const text = bytes.toString();
  return secretSpans(text).every((span) => text.slice(...span).startsWith('$'));
}
