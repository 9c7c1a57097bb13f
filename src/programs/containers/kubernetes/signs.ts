/** Tells manifests from other files without parsing them. */

export const looksLikeManifest = (text: string): boolean =>
  !/^services:/m.test(text) && (/^apiVersion:/m.test(text) || (/^\s*[{[]/.test(text) && text.includes('"apiVersion"')));

export const hasStatefulSet = (text: string): boolean => /\bkind"?\s*:\s*["']?StatefulSet\b/.test(text);
