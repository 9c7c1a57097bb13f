/** Words by which the lines that users' programs print are told apart. */

/** Any fault makes nodes complain about their peers and hold elections. What they say about their data is rarer. */
export const ABOUT_PEERS =
  /connect|\bdial|stream|\bpeer|heartbeat|time(d )?out|too long|deadline|\bvote|election|unreachable/i;
export const ABOUT_DATA = /snapshot|compact|restor|recover|truncat|corrupt|repair|checksum|mismatch|discard/i;
export const CRASH = /^(panic:|fatal error:|thread .* panicked|Exception in thread|Traceback)/;
export const COMPLAINT = /\b(error|fatal|invalid|unknown|not defined)\b/i;
