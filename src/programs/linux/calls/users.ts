/** The calls that read and change the user, groups and capabilities of a process. All its threads share these. */
import { fail, ints, unsupported } from '../abi.ts';
import { findExisting } from '../files/paths.ts';
import { array, int, struct, u32 } from '../struct.ts';
import { allIds, CAPABILITY, hasId, type Ids } from '../tasks/credentials.ts';
import type { Caller, Calls } from './call.ts';

type Kind = 'user' | 'group';

const UNCHANGED = -1;
const NGROUPS_MAX = 65_536;
const CAP_USER_DATA = struct({ effective: u32, permitted: u32, inheritable: u32 });
const CAPABILITY_VERSIONS = { first: 0x1998_0330, second: 0x2007_1026, third: 0x2008_0522 };

const mayChoose = ({ process }: Caller, kind: Kind): boolean =>
  process.credentials.has(kind === 'user' ? CAPABILITY.SETUID : CAPABILITY.SETGID);

function setIds(caller: Caller, kind: Kind, asked: Ids): number {
  const { credentials } = caller.process;
  const before = credentials[kind];
  const next = (which: keyof Ids): number => {
    if (asked[which] === UNCHANGED) return before[which];
    return mayChoose(caller, kind) || hasId(before, asked[which]) ? asked[which] : fail('EPERM');
  };
  const ids = { real: next('real'), effective: next('effective'), saved: next('saved') };
  if (kind === 'user') credentials.setUser(ids);
  else credentials.group = ids;
  return 0;
}

/** `letter` is the u of `getuid` or the g of `getgid`. */
function idCalls(kind: Kind, letter: string): Calls {
  const idsOf = ({ process }: Caller): Ids => process.credentials[kind];
  const getAll = (caller: Caller, realAt: number, effectiveAt: number, savedAt: number): number => {
    caller.memory.writeIfAsked(realAt, ints(idsOf(caller).real));
    caller.memory.writeIfAsked(effectiveAt, ints(idsOf(caller).effective));
    return caller.memory.writeIfAsked(savedAt, ints(idsOf(caller).saved));
  };
  const setOne = (caller: Caller, id: number): number =>
    setIds(caller, kind, { ...allIds(mayChoose(caller, kind) ? id : UNCHANGED), effective: id });
  const setTwo = (caller: Caller, real: number, asked: number): number => {
    const before = idsOf(caller);
    const effective = asked === UNCHANGED ? before.effective : asked;
    const isSaved = real !== UNCHANGED || (asked !== UNCHANGED && asked !== before.real);
    return setIds(caller, kind, { real, effective, saved: isSaved ? effective : UNCHANGED });
  };
  return {
    [`get${letter}id`]: ['', (caller) => idsOf(caller).real],
    [`gete${letter}id`]: ['', (caller) => idsOf(caller).effective],
    [`getres${letter}id`]: ['ppp', getAll],
    [`set${letter}id`]: ['i', setOne],
    [`setre${letter}id`]: ['ii', setTwo],
    [`setres${letter}id`]: [
      'iii',
      (caller, real, effective, saved) => setIds(caller, kind, { real, effective, saved }),
    ],
  };
}

function getgroups({ process, memory }: Caller, size: number, at: number): number {
  const { groups } = process.credentials;
  if (size !== 0) memory.write(at, size < groups.length ? fail('EINVAL') : ints(...groups));
  return groups.length;
}

function setgroups(caller: Caller, size: number, at: number): number {
  if (!mayChoose(caller, 'group')) fail('EPERM');
  if (size < 0 || size > NGROUPS_MAX) fail('EINVAL');
  caller.process.credentials.groups = size === 0 ? [] : caller.memory.get(array(int, size), at);
  return 0;
}

function capget({ process, memory }: Caller, headerAt: number, at: number): number {
  const version = memory.get(int, headerAt);
  // Libraries ask with a wrong version in order to learn the right one.
  if (!Object.values(CAPABILITY_VERSIONS).includes(version)) {
    memory.write(headerAt, ints(CAPABILITY_VERSIONS.third));
    return at === 0 ? 0 : fail('EINVAL');
  }
  const { effective, permitted } = process.credentials;
  const upper = Buffer.alloc(version === CAPABILITY_VERSIONS.first ? 0 : CAP_USER_DATA.size);
  return memory.writeIfAsked(at, Buffer.concat([CAP_USER_DATA.encode({ effective, permitted }), upper]));
}

function capset({ process: { credentials }, memory }: Caller, _headerAt: number, at: number): number {
  const { effective, permitted } = memory.get(CAP_USER_DATA, at);
  if (permitted & ~credentials.permitted || effective & ~permitted) fail('EPERM');
  credentials.permitted = permitted;
  credentials.effective = effective;
  return 0;
}

/** Scripts change their user with `chroot --userspec=USER /`. */
function chroot(caller: Caller, pathAt: number): number {
  const { path } = findExisting(caller, caller.memory.text(pathAt));
  if (path !== '/') unsupported('chroot to another folder than /', 'EPERM');
  return caller.process.credentials.has(CAPABILITY.SYS_CHROOT) ? 0 : fail('EPERM');
}

export const USER_CALLS: Calls = {
  ...idCalls('user', 'u'),
  ...idCalls('group', 'g'),
  getgroups: ['ip', getgroups],
  setgroups: ['ip', setgroups],
  capget: ['pp', capget],
  capset: ['pp', capset],
  chroot: ['s', chroot],
};
