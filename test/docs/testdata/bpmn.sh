cat >fees.dmn <<'END'
<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="fees" name="Fees" namespace="fees">
  <decision id="fee" name="Fee"><literalExpression><text>amount * 0.01</text></literalExpression></decision>
</definitions>
END
block 'payhub dmn'
printed '1\.2'
