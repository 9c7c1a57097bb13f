/** SQLite's result codes and flags, from sqlite3.h. The drivers inside a `vm` context use them too. */
export const CODE = {
  OK: 0,
  ERROR: 1,
  BUSY: 5,
  IOERR: 10,
  CORRUPT: 11,
  NOTFOUND: 12,
  FULL: 13,
  CANTOPEN: 14,
  TOOBIG: 18,
  MISUSE: 21,
  RANGE: 25,
  NOTADB: 26,
  ROW: 100,
  DONE: 101,
  IOERR_SHORT_READ: 522,
  IOERR_WRITE: 778,
  IOERR_FSYNC: 1_034,
  IOERR_DIR_FSYNC: 1_290,
  IOERR_TRUNCATE: 1_546,
  IOERR_FSTAT: 1_802,
  IOERR_DELETE: 2_570,
  IOERR_LOCK: 3_850,
  IOERR_DELETE_NOENT: 5_898,
  IOERR_CORRUPTFS: 8_458,
} as const;

export const FLAG = {
  READONLY: 1,
  READWRITE: 2,
  CREATE: 4,
  DELETEONCLOSE: 8,
  URI: 0x40,
  MAIN_DB: 0x100,
  MAIN_JOURNAL: 0x800,
  SUPER_JOURNAL: 0x4000,
  FULLMUTEX: 0x1_0000,
  SHAREDCACHE: 0x2_0000,
  PRIVATECACHE: 0x4_0000,
  WAL: 0x8_0000,
} as const;

export const isError = (code: number): boolean => code !== CODE.OK && code !== CODE.ROW && code !== CODE.DONE;

/** The code without its extension. */
export const primary = (code: number): number => code & 0xff;

/** An integer is a bigint, and a number is a real. */
export type Value = null | number | bigint | string | Uint8Array;

export const fitsInteger = (value: bigint): boolean => BigInt.asIntN(64, value) === value;
