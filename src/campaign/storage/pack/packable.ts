/**
 * Decides which of the files that a run has read may enter a pack. CI publishes packs, so they have compiled programs
 * and the files of the distribution, and no script, setting or data of the user's.
 */
import { hash } from 'node:crypto';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { attempt } from '../../../plan/attempt.ts';
import { masked } from '../../../plan/secrets/masking.ts';
import { zipMembers } from './zip.ts';

const [ELF, ZIP, CLASS] = ['\x7fELF', 'PK\x03\x04', '\xca\xfe\xba\xbe'];
/** Where packages put their files. Users install theirs in /usr/local and /usr/src, and keep settings in /etc. */
const INSTALLED = /^\/(usr(?!\/(local|src|etc)\/)|bin|sbin|lib|lib64|nix\/store)\//;
/** The settings of Java, OpenSSL and the loader, and common tables. */
const OF_SYSTEM = /^\/etc\/(ld\.so\.conf|java-|ssl\/(certs\/|openssl\.cnf)|(services|protocols|mime\.types)$)/;
/** The installation of a package compiles these, so no package lists them. */
const GENERATED =
  /^\/etc\/(ld\.so\.cache|ssl\/certs\/(ca-certificates\.crt|java\/cacerts))$|^\/usr\/lib\/(locale\/locale-archive|.*\/gconv-modules\.cache|python3.*\.pyc)$/;
/** The parts of a JDK, of Go and of Python, wherever they are installed. Each has a file by which its folder is known. */
const RUNTIMES: readonly (readonly [parts: RegExp, sign: string])[] = [
  [/\/lib\/(modules|classlist|tzdb\.dat|jvm\.cfg|server\/\w+\.jsa)$/, '/bin/java'],
  [/\/conf\/(security\/(java\.security|policy\/.*)|(logging|net)\.properties)$/, '/bin/java'],
  [/\/lib\/time\/zoneinfo\.zip$/, '/bin/go'],
  [/(?<=\/lib\/python3[\d.]*)\/(?!(site|dist)-packages\/).*\.pyc?$/, '/os.py'],
];
/** dpkg has the MD5 of each file that it has installed. Those of settings are in its status. */
const PACKAGE_LISTS = ['/var/lib/dpkg/info/*.md5sums', '/var/lib/dpkg/status'];
/** A build may put a private key into a program: in PEM, in DER as PKCS #1, #8 and #12 begin, or in one of Java's stores. */
const KEY_TEXT = /-----BEGIN [A-Z ]*PRIVATE KEY-----(\\[rn]|\s)+[\w+/=:, -]{16}/;
const KEY_BYTES = /^(30(82....|81..|..)0201(00|01|03)(30|02|04)|cececece|feedfeed)/;
const [STEP_BYTES, OVERLAP_BYTES] = [16 << 20, 32 << 10];
const NESTING_MAX = 3;

let packageLists: Buffer[] | undefined;

const beginsWith = (bytes: Buffer, magic: string): boolean => bytes.toString('latin1', 0, magic.length) === magic;

const isCompiled = (path: string, bytes: Buffer): boolean =>
  [ELF, CLASS].some((magic) => beginsWith(bytes, magic)) || (beginsWith(bytes, ZIP) && /\.[jwe]ar$/.test(path));

/** An image may have the user's own script in /usr/bin. Without dpkg, nothing tells that from the distribution's text. */
function isOfDistribution(path: string, bytes: Buffer): boolean {
  if (!INSTALLED.test(path) && !OF_SYSTEM.test(path)) return false;
  packageLists ??= globSync(PACKAGE_LISTS).flatMap((list) => attempt(() => [readFileSync(list)], []));
  if (packageLists.length === 0) return bytes.includes(0);
  const sum = hash('md5', bytes);
  return packageLists.some((list) => list.includes(sum));
}

const isOfRuntime = (real: string): boolean =>
  RUNTIMES.some(([parts, sign]) => parts.test(real) && existsSync(real.replace(parts, sign)));

function holdsSecret(bytes: Buffer, depth = 0): boolean {
  if (beginsWith(bytes, ZIP)) {
    const anyMember = (): boolean => {
      const members = zipMembers(bytes);
      // Of two members with one name, only the later one can be read.
      return new Map(members).size < members.length || members.some(([, read]) => holdsSecret(read(), depth + 1));
    };
    return depth >= NESTING_MAX || attempt(anyMember, true);
  }
  for (let at = 0; at < bytes.length; at += STEP_BYTES) {
    const text = bytes.toString('utf8', at, at + STEP_BYTES + OVERLAP_BYTES);
    if (KEY_TEXT.test(text) || masked(text) !== text) return true;
  }
  return depth > 0 && KEY_BYTES.test(bytes.toString('hex', 0, 12));
}

/** `path` is that of the simulation, and `real` is where the file lies on this machine. */
export function isPackable(path: string, real: string, bytes: Buffer): boolean {
  const isPublic =
    isCompiled(path, bytes) || GENERATED.test(path) || isOfRuntime(real) || isOfDistribution(path, bytes);
  return isPublic && !holdsSecret(bytes);
}
