import COpenSSL
package import Configuration
import Syscalls

/// Why certificates or settings of TLS cannot be used.
package struct TLSError: Error, Equatable, Sendable {
    /// The setting that the error is about.
    package let setting: String?
    /// Without a full stop.
    package let sentence: String
    package let advice: String?

    package init(_ setting: String?, _ sentence: String, advice: String? = nil) {
        self.setting = setting
        self.sentence = sentence
        self.advice = advice
    }

    /// `entry` is the key that the flaw is about, in a store that can have several.
    init(
        _ flaw: tls_flaw, in source: TLSConfiguration.Source, entry: String? = nil,
        hasPassword: Bool = true
    ) {
        let name = entry.map { "the entry \($0) of \(source.name)" } ?? source.name
        let sentence =
            switch flaw {
            case TLS_NO_KEY: "\(name) has no private key"
            case TLS_NO_CERTIFICATE: "\(name) has no certificate"
            case TLS_DAMAGED: "\(name) has a damaged certificate or revocation list"
            case TLS_WRONG_PASSWORD where hasPassword:
                "the password of \(name) is wrong, or the file is damaged"
            case TLS_WRONG_KEY_PASSWORD where hasPassword:
                "the password of the private key in \(name) is wrong (ssl.key.password), or the key is damaged"
            case TLS_WRONG_PASSWORD, TLS_WRONG_KEY_PASSWORD:
                "\(name) is encrypted and needs a password"
            case TLS_UNKNOWN_CIPHER:
                "\(name) is protected by a cipher that this system's OpenSSL lacks; encrypt it again with AES"
            case TLS_OTHER_KEY: "no certificate belongs to the private key in \(name)"
            case TLS_REFUSED: "OpenSSL cannot use \(name): \(unsafe String(cString: tls_reason()))"
            default: "\(name) is not PEM, PKCS#12 or JKS, or it is cut short"
            }
        self.init(source.setting, sentence)
    }
}

extension TLSConfiguration.Source {
    /// The file's path, or what stands for it in a sentence.
    var name: String { path ?? "the value of \(setting)" }

    var path: String? {
        if case .file(let path) = content { path } else { nil }
    }

    /// Reads the file, or returns the text.
    package func bytes() throws(TLSError) -> [UInt8] {
        switch content {
        case .bytes(let bytes): return bytes
        case .text(let text): return Array(PEMText.withLines(text).utf8)
        case .file(let path):
            do {
                return try InputLimit.credentials.contents(of: path)
            } catch {
                throw TLSError(setting, "cannot read \(path): \(error)")
            }
        }
    }
}
