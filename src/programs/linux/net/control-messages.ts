/** The control messages of `sendmsg` and `recvmsg`, as cmsg(3) describes them. */

import { isLoopback } from '../../kernel/packet.ts';
import { fail, ints, padded, unsupported } from '../abi.ts';
import { constantName } from '../constant-names.ts';
import { array, int, long, roundUp, struct, u8 } from '../struct.ts';
import { ip6Bytes, ipBytes } from './addresses.ts';
import { optionName } from './options.ts';
import type { Socket } from './socket.ts';

const CMSGHDR = struct({ cmsg_len: long, cmsg_level: int, cmsg_type: int });
const IN_PKTINFO = struct({ ipi_ifindex: int, ipi_spec_dst: array(u8, 4), ipi_addr: array(u8, 4) });
const IN6_PKTINFO = struct({ ipi6_addr: array(u8, 16), ipi6_ifindex: int });
const SCM_RIGHTS = { cmsg_level: 1, cmsg_type: 1 };
const IP_PKTINFO = { cmsg_level: 0, cmsg_type: 8 };
const IPV6_PKTINFO = { cmsg_level: 41, cmsg_type: 50 };
type Kind = typeof SCM_RIGHTS;

function controlMessage(kind: Kind, data: Buffer): Buffer {
  const cmsg_len = CMSGHDR.size + data.length;
  return padded(roundUp(cmsg_len, CMSGHDR.alignment), CMSGHDR.encode({ ...kind, cmsg_len }), data);
}

/** The descriptors that a sender passes. A source address is accepted, but a host has only one for each destination. */
export function passedDescriptors(control: Buffer): number[] {
  const fds: number[] = [];
  for (let at = 0; at + CMSGHDR.size <= control.length;) {
    const { cmsg_len, cmsg_level, cmsg_type } = CMSGHDR.read(control, at);
    const is = (kind: Kind): boolean => kind.cmsg_level === cmsg_level && kind.cmsg_type === cmsg_type;
    if (cmsg_len < CMSGHDR.size || at + cmsg_len > control.length) fail('EINVAL');
    if (is(SCM_RIGHTS)) fds.push(...array(int, descriptorsIn(cmsg_len)).read(control, at + CMSGHDR.size));
    else if (!is(IP_PKTINFO) && !is(IPV6_PKTINFO)) {
      const name =
        cmsg_level === SCM_RIGHTS.cmsg_level ? constantName('SCM_', cmsg_type) : optionName(cmsg_level, cmsg_type);
      unsupported(`the control message ${name}`, 'EINVAL');
    }
    at += roundUp(cmsg_len, CMSGHDR.alignment);
  }
  return fds;
}

/** How many descriptors fit into a control message of this size. */
export const descriptorsIn = (bytes: number): number => Math.max(0, Math.floor((bytes - CMSGHDR.size) / int.size));

export const rightsMessage = (fds: readonly number[]): Buffer => controlMessage(SCM_RIGHTS, ints(...fds));

/** Says to which address a datagram was sent, if the socket has asked for that. */
export function packetInfo(socket: Socket, address: string): Buffer {
  const ifindex = isLoopback(address) ? 1 : 2;
  const messages: Buffer[] = [];
  if (socket.option('IPV6_RECVPKTINFO') !== 0)
    messages.push(
      controlMessage(IPV6_PKTINFO, IN6_PKTINFO.encode({ ipi6_addr: [...ip6Bytes(address)], ipi6_ifindex: ifindex })),
    );
  if (socket.option('IP_PKTINFO') !== 0 && address !== '::1') {
    const ip = [...ipBytes(address)];
    messages.push(
      controlMessage(IP_PKTINFO, IN_PKTINFO.encode({ ipi_ifindex: ifindex, ipi_spec_dst: ip, ipi_addr: ip })),
    );
  }
  return Buffer.concat(messages);
}
