# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""TLS on hosts that are not Debian."""
import subprocess
import unittest

from rig import PROGRAM, Rig, new_host

UNSHARE = ["unshare", "--map-root-user", "--mount"]
# The mounts hide this host's bundles from the client alone.
WITH_ONE_BUNDLE = """
for directory in /etc /usr/lib/ssl; do mount -t tmpfs none $directory; done
install -D "$1" "$2"
exec "$3" health --http "$4"
"""


class HostTls(unittest.TestCase):
    @unittest.skipIf(subprocess.run([*UNSHARE, "true"]).returncode, "needs a mount namespace")
    def test_the_bundle_of_each_distribution_is_trusted(self):
        rig, host = self.enterContext(Rig()), new_host()
        certificate, key = rig.directory / "tls.crt", rig.directory / "tls.key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-noenc", "-subj", "/CN=a",
                        "-addext", f"subjectAltName=IP:{host}", "-out", certificate,
                        "-keyout", key], check=True, capture_output=True)
        agent = rig.agent("--bind", f"{host}:19420", "--http", f"{host}:19480",
                          "--http-cert-file", certificate, "--http-key-file", key)
        agent.says("agent started")

        for bundle, status in (("/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", 0),
                               ("/etc/pki/tls/certs/ca-bundle.crt", 0),
                               ("/etc/ssl/ca-bundle.pem", 0), ("/etc/elsewhere.pem", 3)):
            client = rig.run("env", "-u", "SSL_CERT_FILE", "-u", "SSL_CERT_DIR", *UNSHARE, "sh",
                             "-ec", WITH_ONE_BUNDLE, "sh", certificate, bundle, PROGRAM,
                             f"https://{host}:19480")
            self.assertEqual(client.wait(), status, (bundle, client.said()))
