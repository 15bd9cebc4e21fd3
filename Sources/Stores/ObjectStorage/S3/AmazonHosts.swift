import Configuration

/// The host names of Amazon's services, whose domain depends on the partition of the region.
///
/// The facts are those of botocore's `partitions.json`.
enum AmazonHosts {
    /// What the regions of a partition begin with, and its domains for IPv4 and for both versions of IP.
    ///
    /// The last row is for all other regions, also those of GovCloud.
    private static let partitions: [(prefix: String, domain: String, dualStack: String)] = [
        ("cn-", "amazonaws.com.cn", "api.amazonwebservices.com.cn"),
        ("eusc-", "amazonaws.eu", "api.amazonwebservices.eu"),
        ("us-iso-", "c2s.ic.gov", "api.aws.ic.gov"),
        ("us-isob-", "sc2s.sgov.gov", "api.aws.scloud"),
        ("eu-isoe-", "cloud.adc-e.uk", "api.cloud-aws.adc-e.uk"),
        ("us-isof-", "csp.hci.ic.gov", "api.aws.hci.ic.gov"),
        ("", "amazonaws.com", "api.aws"),
    ]

    /// The address of a service in a region.
    static func url(of service: String, in region: String) -> String {
        let domain: String = partitions.first { region.hasPrefix($0.prefix) }?.domain ?? ""
        return "https://\(service).\(region).\(domain)"
    }

    /// Whether an endpoint is Amazon's own.
    static func has(_ url: String) -> Bool {
        let host: String = ResourceAddress(url)?.host.lowercased() ?? ""
        return partitions.contains {
            host.hasSuffix("." + $0.domain) || host.hasSuffix("." + $0.dualStack)
        }
    }
}
