/** Loads a module of the build, which is the copy of firedrill that the examples import. */
export const built = (path) => import(new URL(`../../../dist/${path}.js`, import.meta.url).href);
