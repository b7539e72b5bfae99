hub:
  tenants: [{id: greenbank}, {id: bluebank}]
