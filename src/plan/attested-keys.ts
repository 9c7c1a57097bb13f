/** The beginning of the name of each part of a build that is the digest of a key of the definition. */
export const KEY_PART = 'the key ';
