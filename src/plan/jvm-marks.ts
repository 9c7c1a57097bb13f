/** A run says in its marks what firedrill has added to the commands of its JVMs. */

/** A sentence for the user follows. */
export const JVM_MARK = 'jvm:';

/** The reason follows for which the user could get a class archive and has none. */
export const NO_ARCHIVE_MARK = 'jvm-no-archive:';
