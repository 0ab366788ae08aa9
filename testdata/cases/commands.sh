# Helpers for the scripts about the terminal and the review page.
# A script reads this file after the prelude.
. "$CHECKOUT/testdata/cases/catalog.sh"

# A certificate that was valid in 2020, in base64.
expired=LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJFekNCdWdJQkFUQUtCZ2dxaGtqT1BRUURBakFXTVJRd0VnWURWUVFEREF0d2JHRmpaV2h2YkdSbGNqQWUKRncweU1EQXhNREV3TURBd01EQmFGdzB5TVRBeE1ERXdNREF3TURCYU1CWXhGREFTQmdOVkJBTU1DM0JzWVdObAphRzlzWkdWeU1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRUo1aFlRTTE1dDNHd2RVNitNT0NWClZKV0w2WS9nM2Ird1ZoODB1M2U0MzlTTEt6UVc3VVRiODRFcHRIZHQyelFMQlpBajJ1OU4wUDFla0FWeFFVMGIKYnpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlFQWkrMVVhTHE3anBqL0srdUNFMDJ5bzhCa1drSW1wMEdiR0JSSAphTi9wWjBRQ0lFLzNnTkphWkwwY1FBQVhUeXh2VUZabWFEaGY1MXloSDlwTU5lN2lQSk5YCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
# webhook CA_BUNDLE
webhook() { printf 'apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration\nmetadata:\n  name: gate\nwebhooks:\n- name: gate.example.org\n  admissionReviewVersions: [v1]\n  sideEffects: None\n  clientConfig:\n    caBundle: %s\n    service:\n      name: gate\n      namespace: gate\n' "$1"; }

# page ACTION VALUE TARGET: review it, answer the first collision with the value if there is one, and press a button.
page() { record python3 "$W/page.py" "$1" "$2" $PKG review "$3"; }
cat > "$W/page.py" <<'END'
import http.cookiejar, re, subprocess, sys, urllib.parse, urllib.request
action, value, *command = sys.argv[1:]
server = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
for line in server.stdout:
    print(line, end="")
    if found := re.search(r"(http://127\.0\.0\.1:\d+)/enter\S+", line):
        break
else:
    sys.exit(4)
browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))
def ask(path, **form):
    data = urllib.parse.urlencode(form).encode() if form else None
    return browser.open(urllib.request.Request(found[1] + path, data, {"Origin": found[1]})).read().decode()
try:
    ask(found[0].removeprefix(found[1])); ask("/whole")
    if value:
        ask("/choose", r="0", d=re.search(r'name="d" value="([^"]+)"', ask("/?r=0"))[1], answer="edit", value=value)
    ask("/" + action, r="0"); ask("/leave", r="0")
    print(server.communicate(timeout=15)[0])
finally:
    server.kill()
END
