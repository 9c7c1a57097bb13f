/** No part of it is like another, so a gap or a repetition shows. */
export const CONTENT = Buffer.from(Array.from({ length: 1500 }, (_, n) => n).join());
