/** Who a process is, as in credentials(7). Only a container has a root, and the real process never changes its user. */
import { USER_ID } from '../abi.ts';
import type { Status } from '../files/status.ts';

export interface User {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

export interface Ids {
  readonly real: number;
  readonly effective: number;
  readonly saved: number;
}

export const CAPABILITY = { CHOWN: 0, SETGID: 6, SETUID: 7, SYS_CHROOT: 18 } as const;
export const LAST_CAPABILITY = 40;
/** Those that Docker leaves to root. */
export const ROOT_CAPABILITIES = 0xa804_25fb;
const SET_USER_ID = 0o4000;
const SET_GROUP_ID = 0o2000;
const USUAL_USER: User = { uid: USER_ID, gid: USER_ID, groups: [] };

export const allIds = (id: number): Ids => ({ real: id, effective: id, saved: id });
export const hasId = ({ real, effective, saved }: Ids, id: number): boolean => [real, effective, saved].includes(id);

export class Credentials {
  user: Ids;
  group: Ids;
  groups: readonly number[];
  /** Masks of capabilities. */
  permitted = 0;
  effective = 0;
  keepsCapabilities = false;

  constructor({ uid, gid, groups }: User = USUAL_USER) {
    this.user = allIds(uid);
    this.group = allIds(gid);
    this.groups = groups;
  }

  /** Who owns the files that the process makes. */
  get owner(): Pick<User, 'uid' | 'gid'> {
    return { uid: this.user.effective, gid: this.group.effective };
  }

  copy(): Credentials {
    return Object.assign(new Credentials(), this);
  }

  has(capability: number): boolean {
    return (this.effective & (1 << capability)) !== 0;
  }

  /** The capabilities follow, as capabilities(7) describes it. */
  setUser(user: Ids): void {
    if (hasId(this.user, 0) && !hasId(user, 0) && !this.keepsCapabilities) this.permitted = 0;
    if (user.effective === 0) this.effective = this.permitted;
    else if (this.user.effective === 0 || this.permitted === 0) this.effective = 0;
    this.user = user;
  }

  /** The process has started the binary with this status. */
  execute({ mode, uid, gid }: Status): void {
    this.user = { ...allIds(mode & SET_USER_ID ? uid : this.user.effective), real: this.user.real };
    this.group = { ...allIds(mode & SET_GROUP_ID ? gid : this.group.effective), real: this.group.real };
    this.permitted = hasId(this.user, 0) ? ROOT_CAPABILITIES : 0;
    this.effective = this.user.effective === 0 ? ROOT_CAPABILITIES : 0;
    this.keepsCapabilities = false;
  }
}
