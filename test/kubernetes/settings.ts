/** How the suite finds its cluster; a variable of the environment each (test/kubernetes/README.md). */
export interface Settings {
  /** Image of operator, proxies and phones, `repository:tag`. */
  image: string;
  /** `image` with another tag, for tests that change the image; '' skips them. */
  nextImage: string;
  /** Image of the last release; '' skips the test of an upgrade. */
  lastImage: string;
  /** Image with rtpengine; '' skips the tests of media relays. */
  relayImage: string;
  /** Image with Node, sh and curl; '' skips the tests of servers. */
  serverImage: string;
  /** Archives of images that are loaded at first. */
  archives: readonly string[];
  /** Command that loads one into the cluster; {} is the archive. */
  load: string;
  /**
   * Commands that power a node off and on, that cut, narrow and restore its link, and that run a program on it; {} is the name of the node. '' skips the tests
   * that need the command.
   */
  node: Readonly<Record<NodeCommand, string>>;
  /** Nodes that are off, and that one test file starts for itself; none skips it. */
  spareNodes: readonly string[];
  kubectl: string;
  helm: string;
}

/** What a command can do to a node. */
export type NodeCommand = 'kill' | 'start' | 'cut' | 'heal' | 'lowerMtu' | 'restoreMtu' | 'exec';

/** The settings of this process. Throws if a variable without a default is missing. */
export function readSettings(
  environment: Readonly<Record<string, string | undefined>> = process.env,
): Settings {
  const text = (name: string, usual = ''): string => environment[name] ?? usual;
  const list = (name: string): string[] =>
    text(name)
      .split(',')
      .filter((each) => each !== '');
  if (text('KUBECONFIG') === '')
    throw new Error('KUBECONFIG does not name a cluster (test/kubernetes/README.md)');
  const settings: Settings = {
    image: text('REHOME_E2E_IMAGE', 'rehome:0.10.0'),
    nextImage: text('REHOME_E2E_NEXT_IMAGE'),
    lastImage: text('REHOME_E2E_LAST_IMAGE'),
    relayImage: text('REHOME_E2E_RELAY_IMAGE'),
    serverImage: text('REHOME_E2E_SERVER_IMAGE'),
    archives: list('REHOME_E2E_ARCHIVES'),
    load: text('REHOME_E2E_LOAD'),
    node: {
      kill: text('REHOME_E2E_NODE_KILL'),
      start: text('REHOME_E2E_NODE_START'),
      cut: text('REHOME_E2E_NODE_CUT'),
      heal: text('REHOME_E2E_NODE_HEAL'),
      lowerMtu: text('REHOME_E2E_NODE_LOWER_MTU'),
      restoreMtu: text('REHOME_E2E_NODE_RESTORE_MTU'),
      exec: text('REHOME_E2E_NODE_EXEC'),
    },
    spareNodes: list('REHOME_E2E_SPARE_NODES'),
    kubectl: text('REHOME_E2E_KUBECTL', 'kubectl'),
    helm: text('REHOME_E2E_HELM', 'helm'),
  };
  if (settings.archives.length > 0 && settings.load === '')
    throw new Error('REHOME_E2E_ARCHIVES names archives, and REHOME_E2E_LOAD is missing');
  return settings;
}

/** Repository and tag of an image's name. */
export function imageParts(image: string): { repository: string; tag: string } {
  const at = image.lastIndexOf(':');
  return at > image.lastIndexOf('/')
    ? { repository: image.slice(0, at), tag: image.slice(at + 1) }
    : { repository: image, tag: 'latest' };
}
