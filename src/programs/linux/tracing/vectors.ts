/** The vector registers in a signal frame. What XSAVE writes also shows the real processor, and when Linux last switched tasks. */
import { ENABLED_STATE, XSAVE_BYTES } from './processor.ts';
import type { Tracee } from './tracee.ts';

/** Offsets in the format of XSAVE. */
const AT = { lastOpcode: 6, mxcsr: 24, mxcsrMask: 28, unused: 416, present: 512, avx: 576, rest: 832 };
/** Bits of the kinds of registers that are present. */
const [AVX, AVX_512] = [0x04, 0xe0];

export function savedVectors(tracee: Tracee): Buffer {
  const real = tracee.vectors();
  const saved = Buffer.concat([real], XSAVE_BYTES);
  saved.fill(0, AT.lastOpcode, AT.mxcsr).writeUInt32LE(0xffff, AT.mxcsrMask);
  saved.fill(0, AT.unused, AT.present);
  // Code that uses AVX-512 without asking must get those registers back.
  if ((real[AT.present] ?? 0) & AVX_512) return saved;
  saved.fill(0, AT.present, AT.avx).fill(0, AT.rest);
  saved[AT.present] = ENABLED_STATE;
  return saved;
}

export function restoreVectors(tracee: Tracee, saved: Buffer): void {
  const real = tracee.vectors();
  let present = saved[AT.present]!;
  // SSE is slower while the upper halves count as present, and an old processor has none.
  if (saved.subarray(AT.avx, AT.rest).every((byte) => byte === 0)) present &= ~AVX;
  saved.copy(real, 0, 0, AT.unused);
  saved.copy(real, AT.avx, AT.avx, present & AVX_512 ? XSAVE_BYTES : AT.rest);
  real[AT.present] = present;
  tracee.setVectors(real);
}
