// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Each gives the present value, read anew so that it can be rotated. */
record Credentials(Supplier<String> token, Supplier<SSLSocketFactory> tls) {
  private static final int TOKEN_BYTES_MAX = 4 << 10;
  private static final int PEM_BYTES_MAX = 4 << 20;
  private static final Pattern TOKEN = Pattern.compile("[!-~]{1," + TOKEN_BYTES_MAX + "}");
  private static final Pattern KEY = Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]+)-----END");

  static Credentials load(ClientOptions options) {
    String token = options.token;
    String ca = options.caFile;
    String cert = options.certFile;
    String key = options.certKeyFile;
    return new Credentials(lastGood("the API token", () -> readToken(token)),
        (ca + cert + key).isEmpty()
            ? () -> (SSLSocketFactory) SSLSocketFactory.getDefault()
            : lastGood("the TLS files", () -> readTls(ca, cert, key)));
  }

  /** Throws if the first reading fails. While a later one does, the last good value stays. */
  private static <T> Supplier<T> lastGood(String what, Callable<T> read) {
    AtomicReference<T> value = new AtomicReference<>();
    Supplier<T> supplier = () -> {
      try {
        value.set(read.call());
      } catch (Exception error) {
        if (value.get() == null) {
          throw new InvalidException("cannot use " + what + ": " + error.getMessage());
        }
      }
      return value.get();
    };
    supplier.get();
    return supplier;
  }

  private static String readToken(String source) throws IOException {
    String token = source;
    String origin = "it";
    if (source.startsWith("@")) {
      byte[] bytes = read(source.substring(1), TOKEN_BYTES_MAX + 1);
      String head = new String(bytes, StandardCharsets.UTF_8);
      token = head.replace("\uFEFF", "").lines().findFirst().orElse("");
      origin = "the first line of " + source.substring(1);
    }
    if (!source.isEmpty() && !TOKEN.matcher(token.strip()).matches()) {
      throw new IOException(origin + " must be one word of ASCII characters");
    }
    return token.strip();
  }

  private static SSLSocketFactory readTls(String ca, String cert, String key)
      throws GeneralSecurityException, IOException {
    if (cert.isEmpty() != key.isEmpty()) {
      throw new IOException("a client certificate and its key go together");
    }
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        cert.isEmpty() ? null : identity(cert, key), ca.isEmpty() ? null : trust(ca), null);
    return context.getSocketFactory();
  }

  private static TrustManager[] trust(String file) throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (Certificate authority : readCertificates(file)) {
      store.setCertificateEntry("authority" + store.size(), authority);
    }
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  private static KeyManager[] identity(String certFile, String keyFile)
      throws GeneralSecurityException, IOException {
    Certificate[] chain = readCertificates(certFile);
    Matcher pem = KEY.matcher(new String(read(keyFile, PEM_BYTES_MAX), StandardCharsets.US_ASCII));
    if (!pem.find()) {
      throw new IOException(keyFile + " has no unencrypted key in PKCS #8; "
          + "convert it with: openssl pkcs8 -topk8 -nocrypt");
    }
    PrivateKey key = KeyFactory.getInstance(chain[0].getPublicKey().getAlgorithm())
        .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1))));
    KeyStore store = emptyStore();
    store.setKeyEntry("client", key, new char[0], chain);
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, new char[0]);
    return factory.getKeyManagers();
  }

  /** The store never leaves memory, and this type spends no time on encrypting it. */
  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  private static Certificate[] readCertificates(String file) throws IOException {
    InputStream pem = new ByteArrayInputStream(read(file, PEM_BYTES_MAX));
    try {
      var found = CertificateFactory.getInstance("X.509").generateCertificates(pem);
      if (found.isEmpty()) {
        throw new GeneralSecurityException("it is empty");
      }
      return found.toArray(new Certificate[0]);
    } catch (GeneralSecurityException error) {
      throw new IOException(file + " has no certificate in PEM (" + error.getMessage() + ")");
    }
  }

  private static byte[] read(String file, int bytesMax) throws IOException {
    try (InputStream in = new FileInputStream(file)) {
      return in.readNBytes(bytesMax);
    }
  }
}
