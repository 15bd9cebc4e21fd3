import Testing

@testable import CloudCredentials

@Suite struct AmazonHostsTests {
    /// A region of each partition, with the domain that botocore 1.45 resolves for S3 and for STS.
    @Test(arguments: [
        ("eu-west-1", "amazonaws.com"), ("us-gov-west-1", "amazonaws.com"),
        ("cn-north-1", "amazonaws.com.cn"), ("eusc-de-east-1", "amazonaws.eu"),
        ("us-iso-east-1", "c2s.ic.gov"), ("us-isob-east-1", "sc2s.sgov.gov"),
        ("eu-isoe-west-1", "cloud.adc-e.uk"), ("us-isof-south-1", "csp.hci.ic.gov"),
    ])
    func `a region has the domain of its partition`(region: String, domain: String) {
        let url = AmazonHosts.url(of: "sts", in: region)
        #expect(url == "https://sts.\(region).\(domain)")
        #expect(AmazonHosts.has(url + ":443"))
        #expect(!AmazonHosts.has(url + ".example.org"))
    }
}
