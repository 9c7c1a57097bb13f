import { NOBODY } from '../../raft/entry.ts';
import type { RaftState } from '../../raft/state.ts';
import { nodeName, nodeOf, RAFT_PORT } from '../config.ts';
import type { Command } from '../store/command.ts';
import type { Context } from '../store/context.ts';
import { TIMER } from '../timers.ts';
import { REFUSED, type Reply, type Tcp } from '../wire.ts';
import { tokenFor } from './access.ts';
import { CHANGE_TIMEOUTS } from './changes.ts';

const JOIN_PATH = '/cluster/join';

/**
 * Asks `join_addr` to be let in, until this server is a voter for good. The binary asks once at every start, member or
 * not, and gives up on anything but 200 (AMB-22).
 */
export class Joiner {
  isJoining: boolean;
  private readonly context: Context;
  private readonly state: RaftState<Command>;
  private readonly tcp: Tcp;
  private sent = 0;
  private isRedirected = false;

  constructor(context: Context, state: RaftState<Command>, tcp: Tcp) {
    this.context = context;
    this.state = state;
    this.tcp = tcp;
    this.isJoining = context.config.bootstrap === 0 && context.config.joinAddr !== '';
    if (this.isJoining) this.turn();
  }

  onTimeout(): void {
    this.failed('no answer');
    this.turn();
  }

  onReply({ id0, id1, code, location }: Reply): void {
    const { host } = this.context;
    if (!this.isJoining || id0 !== host.incarnation || id1 !== this.sent) return;
    if (code === 200) {
      this.isJoining = false;
      host.cancelTimer(TIMER.join);
      host.log('info', () => 'successfully joined cluster');
    } else if (location !== NOBODY && !this.isRedirected) {
      this.isRedirected = true;
      this.ask(location);
    } else this.failed(code === REFUSED ? 'connection refused' : `join request failed with status ${code}`);
  }

  private turn(): void {
    const { host, config, guards, serverCount } = this.context;
    const { log, commitIndex, options } = this.state;
    const isPatient = guards.has('join-once');
    this.isJoining = !(isPatient && log.membershipAt(commitIndex).voters.includes(host.id));
    if (!this.isJoining) return;
    const waitUs = options.electionTimeoutUs * (isPatient ? 1 : CHANGE_TIMEOUTS);
    host.setTimer(TIMER.join, waitUs, waitUs, 0);
    this.isRedirected = false;
    if (!(isPatient && log.membership.voters.includes(host.id))) this.ask(nodeOf(config.joinAddr, serverCount));
  }

  private ask(to: number): void {
    const { host, config, guards } = this.context;
    const given = config.joinAddr.replace(/^(http:\/\/)?[^/]*/, '').replace(/\/$/, '');
    const path = given === JOIN_PATH && !guards.waives('join-takes-full-url') ? given : given + JOIN_PATH;
    const body = JSON.stringify({ node_id: config.nodeId, addr: `${nodeName(host.id)}:${RAFT_PORT}` });
    const headers = [`Authorization: Bearer ${tokenFor(this.context)}`];
    if (to === NOBODY) this.failed(`${config.joinAddr}: no such host`);
    else this.tcp.send(host, to, ++this.sent, { method: 'POST', path, query: '', headers, body });
  }

  private failed(reason: string): void {
    const { host, guards } = this.context;
    if (guards.waives('join-once')) host.exit(`failed to join cluster: ${reason}`);
    if (!this.state.log.membership.voters.includes(host.id))
      host.log('warn', () => `failed to join cluster: ${reason}`);
  }
}
