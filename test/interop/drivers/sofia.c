/* An endpoint on the nua of Sofia-SIP, with the library's defaults. ../README.md has its arguments and commands. */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <sofia-sip/nua.h>
#include <sofia-sip/sip_header.h>
#include <sofia-sip/soa_tag.h>
#include <sofia-sip/tport_tag.h>

#define TEXT(...) su_sprintf(NULL, __VA_ARGS__)
#define POLL_MS 100

static const char *transport, *server, *user, *password;
static nua_handle_t *call;

static void log_in(nua_handle_t *handle, const msg_auth_t *challenge) {
  const char *realm = msg_params_find(challenge->au_params, "realm=");
  nua_authenticate(handle, NUTAG_AUTH(TEXT("Digest:%s:%s:%s", realm, user, password)), TAG_END());
}

static void on_call_state(nua_handle_t *handle, tagi_t tags[]) {
  int state = nua_callstate_init;
  tl_gets(tags, NUTAG_CALLSTATE_REF(state), TAG_END());
  if (state == nua_callstate_received) {
    call = handle;
    nua_respond(call, 200, "OK", TAG_END());
  }
  if (state == nua_callstate_ready) puts("@up");
  if (state == nua_callstate_terminated) puts("@ended");
}

static void on_event(nua_event_t event, int status, const char *phrase, nua_t *nua, nua_magic_t *magic,
                     nua_handle_t *handle, nua_hmagic_t *handle_magic, const sip_t *sip, tagi_t tags[]) {
  printf("%s %d %s\n", nua_event_name(event), status, phrase);
  if (event == nua_i_state) on_call_state(handle, tags);
  else if (sip && status == 401) log_in(handle, sip->sip_www_authenticate);
  else if (sip && status == 407) log_in(handle, sip->sip_proxy_authenticate);
  else if (event == nua_r_register && status == 200) puts("@registered");
}

static void perform(nua_t *nua, const char *command) {
  const char *to = TEXT("<sip:%s@%s>", user, server);
  const char *uri = TEXT("sip:%s@%s;transport=%s", user, server, transport);
  if (strcmp(command, "call\n") == 0) {
    call = nua_handle(nua, NULL, SIPTAG_TO_STR(to), TAG_END());
    nua_invite(call, NUTAG_URL(uri), TAG_END());
  } else if (strcmp(command, "options\n") == 0) {
    nua_handle_t *handle = nua_handle(nua, NULL, SIPTAG_TO_STR(to), TAG_END());
    nua_options(handle, NUTAG_URL(TEXT("sip:%s;transport=%s", server, transport)), TAG_END());
  } else if (strcmp(command, "hold\n") == 0) {
    nua_invite(call, SOATAG_HOLD("*"), TAG_END());
  } else if (strcmp(command, "resume\n") == 0) {
    nua_invite(call, SOATAG_HOLD(NULL), TAG_END());
  } else if (strcmp(command, "bye\n") == 0) {
    nua_bye(call, TAG_END());
  }
}

int main(int count, char **arguments) {
  const char *host = arguments[1], *port = arguments[2], *expires = arguments[7];
  transport = arguments[3];
  server = arguments[4];
  user = arguments[5];
  password = arguments[6];
  setvbuf(stdout, NULL, _IOLBF, 0);
  setvbuf(stdin, NULL, _IONBF, 0);

  su_init();
  su_root_t *root = su_root_create(NULL);
  const char *self = TEXT("<sip:%s@%s>", user, server);
  nua_t *nua = nua_create(root, on_event, NULL, NUTAG_URL(TEXT("sip:%s:%s;transport=%s", host, port, transport)),
                          SIPTAG_FROM_STR(self), NUTAG_M_USERNAME(user), SOATAG_ADDRESS(host), TPTAG_LOG(1),
                          SOATAG_USER_SDP_STR("m=audio 4000 RTP/AVP 8 0"), TAG_END());
  if (atoi(expires) > 0)
    nua_register(nua_handle(nua, NULL, SIPTAG_TO_STR(self), TAG_END()), SIPTAG_EXPIRES_STR(expires),
                 NUTAG_REGISTRAR(TEXT("sip:%s;transport=%s", server, transport)), TAG_END());
  puts("@ready");

  struct pollfd input = {.fd = 0, .events = POLLIN};
  char line[100];
  for (;;) {
    su_root_step(root, POLL_MS);
    if (poll(&input, 1, 0) < 1) continue;
    if (!fgets(line, sizeof line, stdin)) return 0;
    perform(nua, line);
  }
}
