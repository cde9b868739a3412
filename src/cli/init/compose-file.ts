import { dirname } from 'node:path';
import { LOCAL_CONFIG } from '../pods/find-pods.ts';

/** The folder beside a Compose file in which the pod keeps its votes and calls. */
export const DATA_FOLDER = 'data';

/** The file `compose.yaml`, which runs the config in its own folder. */
export function composeFile(image: string): string {
  return `services:
  rehome:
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
