/** Words by which the lines that users' programs print are told apart. */

/** Any fault makes nodes complain about their peers and hold elections. What they say about their data is rarer. */
export const ABOUT_PEERS =
  /connect|\bdial|stream|\bpeer|heartbeat|time(d )?out|too long|deadline|\bvote|election|unreachable/i;
export const ABOUT_DATA = /snapshot|compact|restor|recover|truncat|corrupt|repair|checksum|mismatch|discard/i;
export const CRASH = /^(panic:|fatal error:|thread .* panicked|Exception in thread|Traceback)/;
export const COMPLAINT = /\b(error|fatal|invalid|unknown|not defined)\b/i;
export const GRANTS_VOTE =
  /\b(cast\w* (a |its )?(Msg)?vote|vot(ed|ing) for|grant(ed|ing|s)? (a |the )?vote|vote granted)\b/i;
export const COUNTS_VOTES = /\b\d+ (\w+ )?votes\b|\btally\b/i;
export const BECOMES_LEADER =
  /\b(bec[ao]m(e|es|ing)|entering|elected( as)?|is now) (the )?(new )?(leader|primary)\b|^leading\b/i;
export const ABOUT_RECOVERY = /recover|restor|repair|\btorn\b|truncat/i;
export const ABOUT_TRANSFER =
  /\b(sen[dt]|stream|transfer|receiv|install)\w* ?(\w+ ){0,2}(snapshot|checkpoint)|(snapshot|state) transfer/i;
export const FAILS = /\b(fail(ed|s|ure)?|abort(ed|ing)?)\b/i;
