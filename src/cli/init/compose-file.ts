import { dirname } from 'node:path';
import { LOCAL_CONFIG } from '../pods/find-pods.ts';
import { RELAY_CONFIG } from './rtpengine-file.ts';

/** The folder beside a Compose file in which the pod keeps its votes and calls. */
export const DATA_FOLDER = 'data';

const RELAY_SERVICE = `  rtpengine:
    # rtpengine has no official image.
    build:
      context: .
      dockerfile_inline: |
        FROM debian:13-slim
        RUN apt-get update && apt-get install -y --no-install-recommends rtpengine-daemon && rm -rf /var/lib/apt/lists/*
    command: [rtpengine, --foreground, --log-stderr, --config-file, ${RELAY_CONFIG}]
    user: '1000:1000'
    network_mode: host
    volumes:
      - ./rtpengine.conf:${RELAY_CONFIG}:ro
    ulimits: { nofile: 65536 }
    logging:
      driver: journald
      options: { tag: rtpengine }
    restart: unless-stopped
    cap_drop: [ALL]
    security_opt: ['no-new-privileges:true']
`;

/** The file `compose.yaml`, which runs the configs in its own folder: that of a pod from `image`, that of a relay, or both. */
export function composeFile(image: string | undefined, hasRelay: boolean): string {
  return `services:\n${image === undefined ? '' : podService(image)}${hasRelay ? RELAY_SERVICE : ''}`;
}

function podService(image: string): string {
  return `  rehome:
    image: ${JSON.stringify(image)}
    command: [proxy, --config, ${LOCAL_CONFIG}]
    # SIP needs the addresses of the machine and of its senders, which published ports would hide.
    network_mode: host
    volumes:
      # The whole folder, so that the proxy notices a file that an editor has replaced.
      - .:${dirname(LOCAL_CONFIG)}:ro
      - ./${DATA_FOLDER}:/var/lib/rehome
    # The journal limits its size, and outlives the container, which an upgrade replaces. The log has the CDRs.
    logging:
      driver: journald
      options: { tag: rehome }
    restart: unless-stopped
    # Time for a drain with the default settings.
    stop_grace_period: 143s
    read_only: true
    cap_drop: [ALL]
    security_opt: ['no-new-privileges:true']
`;
}
