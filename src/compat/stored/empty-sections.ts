/** Paths of the sections of a config file that turn something on, and that count as left out in 0.1 and 0.2 if they are empty. */
export const IGNORED_IF_EMPTY =
  /^(?:control|calls\.keepAlive|listeners\[\d+\]\.tls(?:\.clients)?|targets\[\d+\]\.(?:credentials|mediaRelays|probe|register|tls))$/;
